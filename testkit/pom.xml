<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.skerry</groupId>
    <artifactId>skerry</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>skerry-testkit</artifactId>

  <name>Skerry Testkit</name>
  <description>Test clusters, fault injection and contract suites. Not part of the distribution.</description>

  <properties>
    <layers.allowed>io.skerry</layers.allowed>
    <startCaches>false</startCaches>
    <!-- Dozens of servers share the test JVM; each sizes its caches for 256 MiB. -->
    <test.heap>-Xms2g -Xmx2g -Xmn384m -XX:MetaspaceSize=256m -Dskerry.heapShares=8</test.heap>
    <test.classes.parallel>5</test.classes.parallel>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-localcluster</artifactId>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-metadata-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-storage-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-worker</artifactId>
    </dependency>
    <dependency>
      <!-- Declared directly because skerry-localcluster excludes its dependencies. -->
      <groupId>io.skerry</groupId>
      <artifactId>skerry-daemon</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-sync</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-mirror</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-standalone</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-cli</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.slf4j</groupId>
          <artifactId>slf4j-nop</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-console</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-s3</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>axe-core</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only orders the build: some tests run the assembled distribution. -->
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-deploy</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Third-party libraries that exercise Skerry through java.nio.file. -->
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.lucene</groupId>
      <artifactId>lucene-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <excludes>
                <exclude>io/skerry/testkit/contract/**</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution>
            <!-- Compile the self-contained contract suite for Java 17, so that front ends tested on that version
                 can run it. -->
            <id>contract</id>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <release>17</release>
              <includes>
                <include>io/skerry/testkit/contract/**</include>
              </includes>
            </configuration>
          </execution>
          <execution>
            <!-- Checks and benchmarks launch their Java programs from source. Compiling them here keeps them current. -->
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots>
                <compileSourceRoot>${project.build.testSourceDirectory}</compileSourceRoot>
                <compileSourceRoot>${project.basedir}/checks/lib</compileSourceRoot>
                <compileSourceRoot>${project.basedir}/benchmarks/skerry</compileSourceRoot>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <executions>
          <execution>
            <id>style</id>
            <configuration>
              <testSourceDirectories>
                <testSourceDirectory>${project.build.testSourceDirectory}</testSourceDirectory>
                <testSourceDirectory>${project.basedir}/checks/lib</testSourceDirectory>
                <testSourceDirectory>${project.basedir}/benchmarks/skerry</testSourceDirectory>
              </testSourceDirectories>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <skerry.test.startCaches>${startCaches}</skerry.test.startCaches>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>e2e</id>
      <properties>
        <!-- -DstartCaches=false is faster for a single test class. -->
        <startCaches>true</startCaches>
        <test.classes.parallel>4</test.classes.parallel>
      </properties>
    </profile>
  </profiles>
</project>
