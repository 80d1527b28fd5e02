# The manual as a site; packaging/site builds it. The paths of pages are relative to the top directory, see mkdocs_hooks.py.
site_name: Varve
site_description: A key-value store with serializable transactions and undo
docs_dir: ../docs
site_dir: ../target/manual
use_directory_urls: false
hooks: [mkdocs_hooks.py]

strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false # the site loads nothing from other hosts
  icon: {logo: material/layers-triple}
  features: [navigation.tabs, navigation.sections, navigation.footer, search.highlight, toc.integrate]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: teal}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: teal}

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - sane_lists
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # the same anchors as on GitHub

not_in_nav: |
  /modules/
  /samples/

nav:
  - Start:
      - Home: docs/README.md
      - Overview: README.md
      - docs/start/configuration.md
      - docs/start/jobs-and-locks.md
      - docs/start/transactions.md
      - docs/start/running.md
  - Guides:
      - Use:
          - docs/use/cli.md
          - docs/use/console.md
          - docs/use/java-client.md
          - docs/use/spring.md
          - docs/use/spring-configuration.md
          - Python client: modules/python/README.md
          - TypeScript client: modules/typescript/README.md
          - docs/use/generated-clients.md
          - docs/use/modeling.md
          - docs/use/embedded.md
      - Operate:
          - docs/operate/deployment.md
          - Helm chart: helm/varve/README.md
          - docs/operate/cluster.md
          - docs/operate/backup.md
          - docs/operate/security.md
          - docs/operate/operations.md
          - docs/operate/tuning.md
          - docs/operate/retention.md
          - docs/operate/erase.md
          - docs/operate/mirrors.md
      - Monitor:
          - docs/monitoring/README.md
          - docs/GRAFANA-DASHBOARD.md
          - docs/monitoring/runbooks.md
          - docs/monitoring/tracing.md
      - etcd and Ethereum:
          - docs/etcd.md
          - docs/use/migrate-from-etcd.md
          - docs/use/undo-kubectl.md
          - docs/use/evm.md
          - docs/use/evm-rpc.md
  - Reference:
      - docs/API.md
      - docs/reference/locks-and-queues.md
      - docs/reference/client-protocol.md
      - docs/reference/settings.md
      - docs/reference/evm-settings.md
      - docs/reference/metrics.md
      - docs/reference/on-disk-format.md
      - docs/reference/dependencies.md
      - docs/glossary.md
      - docs/benchmarks.md
      - docs/TEST-REPORT.md
      - CHANGELOG.md
      - ROADMAP.md
      - Security policy: SECURITY.md
  - Internals:
      - Design:
          - docs/design.md
          - docs/internals/storage.md
          - docs/internals/service.md
          - docs/internals/cluster.md
          - docs/internals/clients.md
          - docs/internals/etcd-and-evm.md
      - Change Varve:
          - CONTRIBUTING.md
          - docs/internals/development.md
          - docs/internals/testing.md
          - modules/system-tests/README.md
          - modules/benchmarks/README.md
          - docs/internals/releasing.md
      - Faults:
          - modules/fault-tests/README.md
          - docs/internals/correctness.md
          - modules/cluster/ratis-faults/README.md
