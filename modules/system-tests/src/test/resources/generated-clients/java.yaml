generatorName: java
inputSpec: docs/openapi.json
outputDir: target/generated-clients/java
additionalProperties:
  invokerPackage: varve.generated
  apiPackage: varve.generated.api
  modelPackage: varve.generated.model
  openApiNullable: false
  useJakartaEe: true
