generatorName: typescript-fetch
inputSpec: docs/openapi.json
outputDir: target/generated-clients/typescript/client
