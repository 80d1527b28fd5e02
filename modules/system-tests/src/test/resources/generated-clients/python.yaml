# For pydantic 1, which Debian 12 has; the generator named python needs pydantic 2.
generatorName: python-pydantic-v1
inputSpec: docs/openapi.json
outputDir: target/generated-clients/python
additionalProperties:
  packageName: varve_generated
