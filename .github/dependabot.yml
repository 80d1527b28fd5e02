# Proposes updates each week. A change of a library also needs a new docs/reference/dependencies.md; see CONTRIBUTING.md.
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
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
