<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.skerry</groupId>
    <artifactId>skerry</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>skerry-maven</artifactId>
  <packaging>pom</packaging>

  <name>Skerry Maven Artifacts</name>
  <description>Builds the artifacts that applications depend on. Their published POMs have no parent.</description>
  <url>https://skerry.io</url>
  <developers>
    <developer>
      <name>The Skerry project</name>
      <organization>Skerry</organization>
      <organizationUrl>https://skerry.io</organizationUrl>
    </developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
    <connection>scm:git:https://skerry.io/skerry.git</connection>
    <url>https://skerry.io/skerry.git</url>
  </scm>

  <!-- The other modules contain no code, and are built only in the profile publish. -->
  <modules>
    <module>junit</module>
  </modules>

  <properties>
    <layers.allowed>io.skerry</layers.allowed>
    <maven.compiler.release>17</maven.compiler.release>
    <maven.install.skip>true</maven.install.skip>
    <repository.directory>${maven.multiModuleProjectDirectory}/deploy/target/repository</repository.directory>
    <altDeploymentRepository>skerry::file://${repository.directory}</altDeploymentRepository>
    <!-- A module with a jar sets these to "package" and to the pattern of its source files. -->
    <sources.phase>none</sources.phase>
    <sources.includes/>
  </properties>

  <profiles>
    <profile>
      <id>publish</id>
      <modules>
        <module>bom</module>
        <module>client</module>
        <module>sync</module>
        <module>server</module>
      </modules>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <!-- Every snapshot would otherwise add another copy of each jar. -->
                <id>clean-repository</id>
                <inherited>false</inherited>
                <phase>deploy</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${maven.multiModuleProjectDirectory}/deploy/target/repository</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Never relocate the result of an earlier build again. -->
            <artifactId>maven-jar-plugin</artifactId>
            <configuration>
              <forceCreation>true</forceCreation>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <inherited>true</inherited>
                <phase>${sources.phase}</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <property name="sources" value="${project.build.directory}/sources"/>
                    <delete dir="${sources}"/>
                    <copy todir="${sources}" includeEmptyDirs="false">
                      <fileset dir="${maven.multiModuleProjectDirectory}" includes="${sources.includes}"/>
                      <regexpmapper from="src/main/java/(.*)" to="\1"/>
                    </copy>
                    <jar basedir="${sources}" destfile="${sources}.jar" modificationtime="${project.build.outputTimestamp}"/>
                    <attachartifact file="${sources}.jar" classifier="sources" type="jar"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <phase>${sources.phase}</phase>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <sourcepath>${project.build.directory}/sources</sourcepath>
                  <!-- The packages that module-info.java does not export to applications. -->
                  <excludePackageNames>*.disk:*.internal:*.internal.*:*.proto.files:*.proto.parallel:*.proto.wire:*.sync.namespace:*.transfer:*.transfer.*:*.transport.auth:*.transport.cache:*.transport.limit:*.transport.marshal:*.transport.metrics:*.transport.net</excludePackageNames>
                  <additionalDependencies>
                    <additionalDependency>
                      <groupId>org.jspecify</groupId>
                      <artifactId>jspecify</artifactId>
                      <version>${version.jspecify}</version>
                    </additionalDependency>
                  </additionalDependencies>
                  <legacyMode>true</legacyMode>
                  <doclint>none</doclint>
                  <detectOfflineLinks>false</detectOfflineLinks>
                  <quiet>true</quiet>
                  <additionalOptions>--no-fonts</additionalOptions>
                  <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Runs after the Shade plugin has removed the dependencies that a jar contains. -->
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <embedBuildProfileDependencies>true</embedBuildProfileDependencies>
              <updatePomFile>true</updatePomFile>
            </configuration>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>flatten</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
