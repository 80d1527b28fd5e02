<?xml version="1.0" encoding="UTF-8"?>
<!-- Java17ProjectIT builds this project. It fills in each {{name}}: a dependency of docs/use/java-client.md, or a version. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>applications</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>plain</module>
    <module>spring</module>
  </modules>
</project>
