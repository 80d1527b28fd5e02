<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.varve</groupId>
    <artifactId>varve-parent</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>varve-fault-tests</artifactId>
  <name>Varve fault tests</name>
  <description>The checker of histories, cluster faults and power cuts, in target/fault-tests.jar, and the soak test</description>

  <properties>
    <!-- Every test of this module is a system test, unless it is tagged for the lab. -->
    <varve.tags.system>!lab</varve.tags.system>
    <varve.tags.smoke>smoke</varve.tags.smoke>
    <maven.install.skip>true</maven.install.skip>
    <!-- Error Prone reads the code that judges correctness, not the commands that print its verdict. -->
    <error-prone.module>-XepExcludedPaths:.*/(?:Fault|ClusterFaults|Histories|PowerCuts)Command.java</error-prone.module>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.varve</groupId>
      <artifactId>varve-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- For the messages and stubs of gRPC. -->
    <dependency>
      <groupId>io.varve</groupId>
      <artifactId>varve-etcd</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- For FreePorts and the overrides of constants, which the assembly names. -->
    <dependency>
      <groupId>io.varve</groupId>
      <artifactId>varve-test-support</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>${picocli.version}</version>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>

    <!-- The tests start the service. -->
    <dependency>
      <groupId>io.varve</groupId>
      <artifactId>varve</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.varve</groupId>
      <artifactId>varve</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
      <exclusions>
        <!-- Tests use real objects and hand-written fakes. -->
        <exclusion><groupId>org.mockito</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- These two check docs/openapi.json, and every response against it. -->
    <dependency>
      <groupId>io.swagger.parser.v3</groupId>
      <artifactId>swagger-parser</artifactId>
      <version>${swagger-parser.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- Documents of Swagger 2 and all that they bring along. -->
        <exclusion><groupId>io.swagger.parser.v3</groupId><artifactId>swagger-parser-v2-converter</artifactId></exclusion>
        <!-- The same classes as springdoc's jars of a similar name hold. -->
        <exclusion><groupId>io.swagger.core.v3</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.atlassian.oai</groupId>
      <artifactId>openapi-request-validator-core</artifactId>
      <version>${openapi-request-validator.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>io.swagger.parser.v3</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>fault-tests-jar</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/assembly/fault-tests.xml</descriptor></descriptors>
              <outputDirectory>${maven.multiModuleProjectDirectory}/target</outputDirectory>
              <finalName>fault-tests</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <archive>
                <manifest>
                  <mainClass>io.varve.faults.FaultTestsMain</mainClass>
                </manifest>
                <manifestEntries>
                  <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
