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

  <artifactId>skerry-deploy</artifactId>
  <packaging>pom</packaging>

  <name>Skerry Distribution</name>
  <description>Assembles what is shipped: launcher, one folder of jars for each role, units, licence.</description>

  <properties>
    <cli.lib>${maven.multiModuleProjectDirectory}/client/cli/target/lib</cli.lib>
    <metadata.lib>${maven.multiModuleProjectDirectory}/metadata-server/target/lib</metadata.lib>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-cli</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-metadata-server</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-storage-node</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-worker</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-standalone</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>drop-old-distribution</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}/skerry</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- Java checks the signature of every class of a signed jar at each start, which takes a metadata
                 server most of a second, and keeps such classes out of start-up caches. Nothing else checks or
                 needs the signature: whoever can replace one jar of a class path can replace all. -->
            <id>unpack-and-unsign</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <macrodef name="unsign">
                  <attribute name="jar" />
                  <sequential>
                    <jar destfile="${project.build.directory}/unsigned/@{jar}" filesetmanifest="skip">
                      <zipfileset src="${metadata.lib}/@{jar}">
                        <exclude name="META-INF/*.SF" />
                        <exclude name="META-INF/*.DSA" />
                        <exclude name="META-INF/*.RSA" />
                      </zipfileset>
                      <manifest>
                        <attribute name="Multi-Release" value="true" />
                      </manifest>
                    </jar>
                  </sequential>
                </macrodef>
                <unzip dest="${project.build.directory}/native">
                  <fileset dir="${metadata.lib}">
                    <include name="netty-tcnative-boringssl-static-*-linux-x86_64.jar" />
                    <include name="netty-transport-native-epoll-*-linux-x86_64.jar" />
                  </fileset>
                  <patternset includes="META-INF/native/*.so" />
                  <mapper type="flatten" />
                </unzip>
                <unzip dest="${project.build.directory}/native">
                  <fileset dir="${cli.lib}" includes="zstd-jni-*.jar" />
                  <patternset includes="linux/amd64/*.so" />
                  <mapper type="flatten" />
                </unzip>
                <mkdir dir="${project.build.directory}/unsigned" />
                <unsign jar="bcprov-jdk18on-${version.bouncycastle}.jar" />
                <unsign jar="bcpkix-jdk18on-${version.bouncycastle}.jar" />
                <unsign jar="bcutil-jdk18on-${version.bouncycastle}.jar" />
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <finalName>skerry</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
              <descriptors>
                <descriptor>src/assembly/distribution.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Whoever runs the distribution from the source tree needs no archive of it. -->
    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>distribution</id>
                <configuration>
                  <formats>
                    <format>dir</format>
                  </formats>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
