# Proposes updates each week.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
        # The disk and the cluster depend on the details of these libraries, so each update needs the lab.
        exclude-patterns: ["org.rocksdb:*", "org.apache.ratis:*"]
    ignore:
      # An automatic update would overwrite Varve's changes in mvnw.
      - dependency-name: "org.apache.maven:apache-maven"
      - dependency-name: "org.apache.maven.wrapper:*"
  - package-ecosystem: pip
    directory: /modules/python
    schedule:
      interval: weekly
    # A library keeps accepting the older versions of its dependencies.
    versioning-strategy: increase-if-necessary
  - package-ecosystem: npm
    directory: /modules/typescript
    schedule:
      interval: weekly
    groups:
      tools:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
