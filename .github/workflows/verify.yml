# Runs lint and the tiers of tests as parallel jobs, and the lab each night. What they check is decided in .ci/run.
name: verify

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: verify-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  verify:
    name: ${{ matrix.part }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ matrix.part == 'lab' && 180 || 90 }}
    strategy:
      fail-fast: false
      matrix:
        part: >-
          ${{ fromJSON(github.event_name == 'schedule' && '["lab"]'
          || github.event_name == 'workflow_dispatch' && '["lint", "default", "system", "lab"]'
          || '["lint", "default", "system"]') }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          # The last one becomes JAVA_HOME; the Java client is tried on the first.
          java-version: |
            17
            25
          cache: maven
      - name: Cache the Maven that mvnw fetches
        uses: actions/cache@v4
        with:
          path: ~/.m2/wrapper
          key: maven-wrapper-${{ hashFiles('.mvn/wrapper/maven-wrapper.properties') }}
      - name: Install micromamba, which fetches actionlint and Kubernetes
        if: matrix.part != 'default'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run the part
        if: matrix.part != 'lab'
        run: JAVA17_HOME=$JAVA_HOME_17_X64 .ci/run ${{ matrix.part }}
      # The lab's own Kubernetes needs cgroup v1, which the runners do not have.
      - name: Create a Kubernetes cluster for the lab
        if: matrix.part == 'lab'
        uses: helm/kind-action@v1
        with:
          cluster_name: lab
      - name: Install Helm
        if: matrix.part == 'lab'
        uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      - name: Run the lab as root
        if: matrix.part == 'lab'
        run: >-
          sudo --preserve-env=JAVA_HOME env "PATH=$PATH" "KUBECONFIG=$HOME/.kube/config"
          MAVEN_ARGS=-Dvarve.kubernetes.context=kind-lab .ci/run lab
      - name: Keep the times by class
        if: always() && matrix.part != 'lint'
        uses: actions/upload-artifact@v4
        with:
          name: test-times-${{ matrix.part }}
          path: target/test-times.csv
      - name: Keep the reports of a failed build
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ matrix.part }}
          path: |
            **/target/surefire-reports
            **/target/failsafe-reports
            target/kubernetes/results
          retention-days: 14
