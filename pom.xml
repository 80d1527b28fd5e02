<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>

  <groupId>io.varve</groupId>
  <artifactId>varve-parent</artifactId>
  <version>0.6.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Varve parent</name>
  <description>The modules of Varve and the build rules that they share; see docs/design.md</description>
  <url>${varve.url}</url>
  <inceptionYear>2026</inceptionYear>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The maintainers of Varve</name>
      <url>${varve.url}</url>
    </developer>
  </developers>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false"
       child.scm.developerConnection.inherit.append.path="false">
    <url>${varve.url}</url>
    <connection>${varve.scm}</connection>
    <developerConnection>${varve.scm}</developerConnection>
  </scm>

  <modules>
    <module>modules/test-support</module>
    <module>modules/client</module>
    <module>modules/cli</module>
    <module>modules/core</module>
    <module>modules/cluster</module>
    <module>modules/backup</module>
    <module>modules/evm</module>
    <module>modules/etcd</module>
    <!-- The service. -->
    <module>src</module>
    <module>modules/spring-boot-starter</module>
    <module>modules/test-server</module>
    <module>modules/testcontainers</module>
  </modules>

  <properties>
    <java.version>25</java.version>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <!-- A fixed time makes two builds of one commit byte for byte equal. -->
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
    <!-- The addresses of the repository. Only a release has them; see packaging/release. -->
    <varve.url/>
    <varve.scm/>
    <!-- The libraries for users set this to false, and get sources, Javadoc and a POM of their own in a release. -->
    <varve.internal>true</varve.internal>
    <!-- The libraries that have a module-info.java set this to false. Javadoc and japicmp then see only what they export. -->
    <varve.has-no-module>true</varve.has-no-module>
    <!-- Only the service runs. -->
    <spring-boot.run.skip>true</spring-boot.run.skip>

    <archunit.version>1.5.1</archunit.version>
    <commons-compress.version>1.28.0</commons-compress.version>
    <commons-csv.version>1.14.1</commons-csv.version>
    <xz.version>1.13</xz.version>
    <codemirror.version>5.65.21</codemirror.version>
    <lit-html.version>3.3.2</lit-html.version>
    <commons-io.version>2.22.0</commons-io.version>
    <error-prone.version>2.54.0</error-prone.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <jetcd.version>0.8.7</jetcd.version>
    <ycsb.version>0.17.0</ycsb.version>
    <openapi-request-validator.version>3.0.0</openapi-request-validator.version>
    <picocli.version>4.7.7</picocli.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <swagger-parser.version>2.1.49</swagger-parser.version>
    <!-- Springdoc is built on Jackson 2 and needs a newer one than Spring Boot names; Varve itself uses Jackson 3. -->
    <jackson-2-bom.version>2.23.1</jackson-2-bom.version>
    <!-- Releases that are newer than those that Spring Boot manages. -->
    <grpc-java.version>1.86.0</grpc-java.version>
    <gson.version>2.15.0</gson.version>
    <!-- The client must work with the jackson-annotations of Spring Boot 3.5, which are too old for Jackson 3.2. -->
    <jackson-bom.version>3.1.10</jackson-bom.version>
    <!-- From 3.6 on, runOrder also sorts the methods of a class, and some classes that share a server fail in that order. -->
    <maven-surefire-plugin.version>3.5.6</maven-surefire-plugin.version>
    <maven-failsafe-plugin.version>3.5.6</maven-failsafe-plugin.version>
    <protobuf-maven-plugin.version>5.1.14</protobuf-maven-plugin.version>

    <!-- RocksDB and the JDK's own memory access need native access. -->
    <varve.jvm-args>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</varve.jvm-args>
    <varve.test.jvm-args>${varve.jvm-args} -Xmx1g -XX:+UseSerialGC ${varve.test.logging}</varve.test.jvm-args>
    <!-- Modules whose tests start Spring Boot clear this. -->
    <varve.test.logging>-Dlogback.configurationFile=modules/test-support/logback.xml</varve.test.logging>
    <!-- Most tests run code a few times, so the second JIT compiler costs more than it saves. See "races" below. -->
    <varve.test.c1>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</varve.test.c1>
    <!-- The profile "coverage" puts JaCoCo's agent here. -->
    <argLine/>
    <!-- Options of Error Prone for one module. -->
    <error-prone.module/>

    <!-- The default tier of tests. The profiles "system" and "lab" select the others. -->
    <varve.tier/>
    <varve.test.processes>2</varve.test.processes>
    <varve.tags>!system &amp; !lab</varve.tags>
    <varve.tags.system>system | seeded</varve.tags.system>
    <varve.tags.smoke>(!system &amp; !lab) | smoke</varve.tags.smoke>
    <!-- A module that has tests with the tag "race" sets this to ${skipTests}. -->
    <varve.races.skip>true</varve.races.skip>
    <skipTests>false</skipTests>
    <!-- The profiles for named tests set a phase, in which the names are checked. -->
    <varve.test-names.phase>none</varve.test-names.phase>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- gRPC names the variant for Android, and the libraries of the tests name other versions. -->
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>33.8.0-jre</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${error-prone.version}</version>
      </dependency>
      <!-- Spring Security names an older version than the OpenID Connect SDK needs. -->
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>10.11</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- Only for annotations such as @GuardedBy; nothing needs it at run time. -->
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- ./mvnw chooses the JDK itself. This rule is for mvnw.cmd, an installed Maven and IDEs. -->
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>jdk</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,26)</version>
                  <message>Varve needs a JDK 25, but Maven runs on ${java.home}. Set JAVA_HOME to a JDK 25, or run ./mvnw on Linux or macOS.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Varve needs Maven 3.10 or later. ./mvnw fetches it.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- spring-boot:run builds up to test-compile. If it is the only goal, the tests are left out. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>run-without-tests</id>
            <goals><goal>regex-property</goal></goals>
            <configuration>
              <name>maven.test.skip</name>
              <value>goals ${session.goals}</value>
              <regex>^goals \[(clean, )?spring-boot:run]$</regex>
              <replacement>true</replacement>
              <failIfNoMatch>false</failIfNoMatch>
            </configuration>
          </execution>
          <!-- Ant cannot read the session, so this copies the list of its modules into a property. -->
          <execution>
            <id>list-modules</id>
            <phase>${varve.test-names.phase}</phase>
            <goals><goal>regex-property</goal></goals>
            <configuration>
              <name>varve.modules</name>
              <value>modules ${session.projects}</value>
              <regex>^modules</regex>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs>
            <arg>-Xlint:all,-processing</arg>
            <arg>-Werror</arg>
          </compilerArgs>
          <!-- Tests use internal packages, and the fixtures of other modules. -->
          <useModulePath>false</useModulePath>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Host names are cached for a second, as in the server. -->
          <argLine>@{argLine} ${varve.test.jvm-args} ${varve.test.c1} -Dsun.net.inetaddr.ttl=1</argLine>
          <includes><include>**/*Test.java</include></includes>
          <useModulePath>false</useModulePath>
          <groups>${varve.tags}</groups>
          <reportNameSuffix>${varve.tier}</reportNameSuffix>
          <workingDirectory>${maven.multiModuleProjectDirectory}</workingDirectory>
          <forkCount>${varve.test.processes}</forkCount>
          <runOrder>alphabetical</runOrder>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <!-- A test named by -Dtest is in one module only. The execution "test-names" checks the name instead. -->
          <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
          <systemPropertyVariables>
            <varve.tier>${varve.tier}</varve.tier>
            <varve.version>${project.version}</varve.version>
          </systemPropertyVariables>
        </configuration>
        <!-- Tests of races get the second JIT compiler, because it reorders memory accesses as it does in production. -->
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>race</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <id>races</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <skipTests>${varve.races.skip}</skipTests>
              <argLine>@{argLine} ${varve.test.jvm-args}</argLine>
              <groups>(${varve.tags}) &amp; race</groups>
              <reportNameSuffix>race</reportNameSuffix>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>@{argLine} ${varve.test.jvm-args} ${varve.test.c1}</argLine>
          <includes><include>**/*IT.java</include></includes>
          <useModulePath>false</useModulePath>
          <groups>${varve.tags}</groups>
          <reportNameSuffix>${varve.tier}</reportNameSuffix>
          <workingDirectory>${maven.multiModuleProjectDirectory}</workingDirectory>
          <forkCount>${varve.test.processes}</forkCount>
          <runOrder>alphabetical</runOrder>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
          <environmentVariables>
            <!-- Testcontainers would pull a helper that removes what a killed test leaves; tests remove it themselves. -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <!-- On a machine that looks like a container it would pull another, to find out where the engine listens. -->
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
          <systemPropertyVariables>
            <varve.tier>${varve.tier}</varve.tier>
            <varve.version>${project.version}</varve.version>
            <!-- Tells processes of this build from those of others, see OncePerBuild. -->
            <varve.build>${maven.build.timestamp}</varve.build>
            <varve.server.jar>${maven.multiModuleProjectDirectory}/target/varve-${project.version}.jar</varve.server.jar>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <!-- Formats the sources of all modules: ./mvnw spotless:apply -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <inherited>false</inherited>
        <configuration>
          <java>
            <includes>
              <include>src/*/java/**/*.java</include>
              <include>modules/*/src/*/java/**/*.java</include>
              <include>modules/benchmarks/scripts/clients/*.java</include>
              <include>packaging/*.java</include>
              <include>.mvn/*.java</include>
              <include>samples/*/src/*/java/**/*.java</include>
            </includes>
            <googleJavaFormat>
              <version>1.36.0</version>
              <reflowLongStrings>true</reflowLongStrings>
            </googleJavaFormat>
          </java>
        </configuration>
      </plugin>
      <!-- In the first module of a build, refuses a name in -Dtest or -Dit.test that matches no test. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>test-names</id>
            <phase>${varve.test-names.phase}</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target xmlns:if="ant:if">
                <property name="it.test" value="none"/>
                <condition property="first">
                  <matches string="${varve.modules}" pattern="^[^,]*:${project.artifactId}:"/>
                </condition>
                <java if:set="first" sourcefile="${maven.multiModuleProjectDirectory}/.mvn/CheckTestNames.java"
                      fork="true" failonerror="true" logError="true" outputproperty="unknown">
                  <arg value="${varve.modules}"/>
                  <arg value="${test}"/>
                  <arg value="${it.test}"/>
                </java>
                <fail if:set="first" message="No test of this build is named ${unknown}. Check the spelling, and whether -pl or -P leaves out its module.">
                  <condition><length string="${unknown}" when="greater" length="0"/></condition>
                </fail>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <configuration>
            <skipSource>${varve.internal}</skipSource>
          </configuration>
          <executions>
            <execution>
              <goals><goal>jar-no-fork</goal></goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <configuration>
            <skip>${varve.internal}</skip>
            <doclint>all,-missing</doclint>
            <failOnWarnings>true</failOnWarnings>
            <quiet>true</quiet>
            <bottom>Licensed under the Apache License, Version 2.0.</bottom>
            <legacyMode>${varve.has-no-module}</legacyMode>
            <!-- The plugin would link to the Javadoc of other modules at an address where there is none. -->
            <detectOfflineLinks>false</detectOfflineLinks>
          </configuration>
          <executions>
            <execution>
              <goals><goal>jar</goal></goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <!-- Adds the smoke set of the system tier to the default tier, so that CI compiles and packages once for both. -->
    <profile>
      <id>smoke</id>
      <modules>
        <module>modules/benchmarks</module>
        <module>modules/fault-tests</module>
        <module>modules/system-tests</module>
      </modules>
      <properties>
        <varve.tags>${varve.tags.smoke}</varve.tags>
        <!-- No smoke test runs benchmarks.jar, fault-tests.jar or the generator of clients. -->
        <assembly.skipAssembly>true</assembly.skipAssembly>
        <mdep.skip>true</mdep.skip>
      </properties>
    </profile>
    <!-- The tests that need an image, a browser or other programs, and the seeded tests at their full size. -->
    <profile>
      <id>system</id>
      <modules>
        <module>modules/benchmarks</module>
        <module>modules/fault-tests</module>
        <module>modules/system-tests</module>
      </modules>
      <properties>
        <varve.tier>system</varve.tier>
        <varve.tags>${varve.tags.system}</varve.tags>
      </properties>
    </profile>
    <!-- The tests that need root or an hour. -->
    <profile>
      <id>lab</id>
      <modules>
        <module>modules/benchmarks</module>
        <module>modules/fault-tests</module>
        <module>modules/system-tests</module>
      </modules>
      <properties>
        <varve.tier>lab</varve.tier>
        <varve.tags>lab</varve.tags>
        <!-- Some of its tests need an idle machine. -->
        <varve.test.processes>1</varve.test.processes>
      </properties>
    </profile>
    <!-- ./mvnw -Pbench -DskipTests package builds target/benchmarks.jar and target/fault-tests.jar. -->
    <profile>
      <id>bench</id>
      <modules>
        <module>modules/benchmarks</module>
        <module>modules/fault-tests</module>
      </modules>
    </profile>
    <!-- Adds what Maven Central requires of the libraries. packaging/release uses this profile. -->
    <profile>
      <id>release</id>
      <properties>
        <varve.scm>scm:git:${varve.url}.git</varve.scm>
      </properties>
      <build>
        <plugins>
          <plugin><artifactId>maven-source-plugin</artifactId></plugin>
          <plugin><artifactId>maven-javadoc-plugin</artifactId></plugin>
          <!-- Writes a POM without the parent and without the dependencies of tests, because those are not published. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <version>1.10.2</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals><goal>flatten</goal></goals>
                <configuration>
                  <skip>${varve.internal}</skip>
                  <flattenMode>ossrh</flattenMode>
                  <updatePomFile>false</updatePomFile>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <flattenedPomFilename>${project.build.finalName}.pom</flattenedPomFilename>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Fails if the API of the client or the library is incompatible with the jars in -Dvarve.api.baseline=DIRECTORY. See .ci/api-baseline. -->
    <profile>
      <id>api</id>
      <activation><property><name>varve.api.baseline</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.github.siom79.japicmp</groupId>
            <artifactId>japicmp-maven-plugin</artifactId>
            <version>1.1.0</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals><goal>cmp</goal></goals>
                <configuration>
                  <skip>${varve.has-no-module}</skip>
                  <oldVersion>
                    <file><path>${varve.api.baseline}/${project.artifactId}.jar</path></file>
                  </oldVersion>
                  <parameter>
                    <!-- The packages that the module descriptors export. -->
                    <includes>
                      <include>io.varve.client</include>
                      <include>io.varve.embedded</include>
                      <include>io.varve.model.api</include>
                    </includes>
                    <excludes>
                      <exclude>io.varve.client.internal</exclude>
                      <exclude>@io.varve.client.internal.Internal</exclude>
                      <!-- These records have gained components; see the changelog. Remove the lines after a release. -->
                      <exclude>io.varve.client.bulk.BulkResult#BulkResult(long,long,long)</exclude>
                      <exclude>io.varve.client.history.RevertResult#RevertResult(long,long,long,long,long,long,boolean,long,boolean,java.util.List,io.varve.client.history.RevertResult$LeftOut)</exclude>
                      <exclude>io.varve.client.history.RevertResult$LeftOut#RevertResult$LeftOut(java.util.List,int,boolean)</exclude>
                      <exclude>io.varve.client.history.VarveRevert#VarveRevert(io.varve.client.VarveScan,io.varve.client.history.HistoryPoint,boolean,boolean,boolean,boolean)</exclude>
                    </excludes>
                    <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
                    <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
                    <ignoreMissingOldVersion>false</ignoreMissingOldVersion>
                    <ignoreNonResolvableArtifacts>false</ignoreNonResolvableArtifacts>
                  </parameter>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- target/ belongs to the service. If this POM shared it, it would run and delete the classes there. -->
    <profile>
      <id>parent-only</id>
      <activation><file><exists>mvnw</exists></file></activation>
      <build>
        <directory>${project.basedir}/target/parent</directory>
      </build>
    </profile>

    <!-- A test that is asked for by name runs whatever its tier. -->
    <profile>
      <id>named-test</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <varve.tags>any() | none()</varve.tags>
        <varve.test-names.phase>validate</varve.test-names.phase>
      </properties>
    </profile>
    <profile>
      <id>named-integration-test</id>
      <activation><property><name>it.test</name></property></activation>
      <properties>
        <varve.tags>any() | none()</varve.tags>
        <varve.test-names.phase>validate</varve.test-names.phase>
        <test>none</test>
      </properties>
    </profile>

    <!-- Error Prone, NullAway, the format, and the rules for dependencies. -->
    <profile>
      <id>lint</id>
      <properties>
        <!--
          Error Prone. Its warnings fail the build too (-Werror); the checks named here are errors in their own
          right, off by default or too important to lose if -Werror is ever dropped.
        -->
        <error-prone.concurrency>-Xep:DoubleCheckedLocking:ERROR -Xep:FutureReturnValueIgnored:ERROR -Xep:NonAtomicVolatileUpdate:ERROR -Xep:StaticGuardedByInstance:ERROR -Xep:SynchronizeOnNonFinalField:ERROR -Xep:ThreadLocalUsage:ERROR -Xep:UnsynchronizedOverridesSynchronized:ERROR -Xep:WaitNotInLoop:ERROR</error-prone.concurrency>
        <error-prone.correctness>-Xep:ArrayAsKeyOfSetOrMap:ERROR -Xep:EqualsGetClass:ERROR -Xep:Finally:ERROR -Xep:IntLongMath:ERROR -Xep:LongDoubleConversion:ERROR -Xep:MissingOverride:ERROR -Xep:ModifyCollectionInEnhancedForLoop:ERROR -Xep:MutablePublicArray:ERROR -Xep:NarrowCalculation:ERROR -Xep:OperatorPrecedence:ERROR -Xep:ReferenceEquality:ERROR -Xep:TimeUnitMismatch:ERROR -Xep:UnusedMethod:ERROR -Xep:UnusedVariable:ERROR</error-prone.correctness>
        <error-prone.portability>-Xep:DefaultCharset:ERROR -Xep:DefaultLocale:ERROR -Xep:JavaTimeDefaultTimeZone:ERROR -Xep:StringCaseLocaleUsage:ERROR -Xep:SystemExitOutsideMain:ERROR -Xep:SystemOut:ERROR</error-prone.portability>
        <error-prone.tidiness>-Xep:ClassCanBeStatic:ERROR -Xep:InterfaceWithOnlyStatics:ERROR -Xep:MixedMutabilityReturnType:ERROR -Xep:PackageLocation:ERROR -Xep:PrivateConstructorForUtilityClass:ERROR -Xep:WildcardImport:ERROR</error-prone.tidiness>
        <!--
          Both ask for an annotation that says nothing here: on every fluent method, and on every method that only
          throws, such as one of a fake.
        -->
        <error-prone.off>-Xep:CanIgnoreReturnValueSuggester:OFF -Xep:DoNotCallSuggester:OFF</error-prone.off>
        <nullaway.options>-Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:HandleTestAssertionLibraries=true -XepOpt:NullAway:ExcludedFieldAnnotations=org.junit.jupiter.api.io.TempDir,org.springframework.test.context.bean.override.convention.TestBean,org.springframework.boot.test.web.server.LocalServerPort</nullaway.options>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>build-rules</id>
                <goals><goal>enforce</goal></goals>
                <configuration>
                  <rules>
                    <banDuplicatePomDependencyVersions/>
                    <requireUpperBoundDeps/>
                    <bannedDependencies>
                      <excludes>
                        <exclude>org.projectlombok:lombok</exclude>
                        <exclude>junit:junit</exclude>
                        <exclude>org.junit.vintage:junit-vintage-engine</exclude>
                        <exclude>log4j:log4j</exclude>
                      </excludes>
                      <message>Not used in Varve: write plain Java, test with JUnit Jupiter, log with SLF4J.</message>
                    </bannedDependencies>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- Classes of an earlier build would count as up to date, and their sources would go unchecked. -->
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>compile-again</id>
                <phase>initialize</phase>
                <goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset><directory>${project.build.outputDirectory}</directory></fileset>
                    <fileset><directory>${project.build.testOutputDirectory}</directory></fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- .mvn/jvm.config opens javac to Error Prone. -->
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode ${error-prone.concurrency} ${error-prone.correctness} ${error-prone.portability} ${error-prone.tidiness} ${error-prone.off} ${nullaway.options} ${error-prone.module}</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>0.14.4</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>format-check</id>
                <phase>validate</phase>
                <goals><goal>check</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Writes target/site/jacoco for each module. The report is for reading, not a gate. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <executions>
              <execution>
                <goals><goal>prepare-agent</goal><goal>report</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
