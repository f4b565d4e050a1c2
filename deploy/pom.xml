<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.skerry</groupId>
    <artifactId>skerry</artifactId>
    <version>0.1.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>skerry-deploy</artifactId>
  <packaging>pom</packaging>

  <name>Skerry Distribution</name>
  <description>Assembles the distribution: launcher, jars for each role, systemd units and licence.</description>

  <properties>
    <layers.allowed>${layer.servers},${layer.services},${layer.frontends},io.skerry:skerry-standalone</layers.allowed>
    <accp.jar>AmazonCorrettoCryptoProvider-${version.accp}-${native.classifier}.jar</accp.jar>
    <native.rocksdb>librocksdbjni-linux64.so</native.rocksdb>
    <native.sqlite>org/sqlite/native/Linux/x86_64/*.so</native.sqlite>
    <native.zstd>linux/amd64/*.so</native.zstd>
    <cli.lib>${maven.multiModuleProjectDirectory}/client/frontends/cli/target/lib</cli.lib>
    <metadata.lib>${maven.multiModuleProjectDirectory}/metadata-server/target/lib</metadata.lib>
  </properties>

  <dependencies>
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
    <!-- Last, because its exclusions would otherwise remove the servers' logging from the bill of materials. -->
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-cli</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>clean-distribution</id>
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
                <fileset>
                  <directory>${project.build.directory}/ciphers</directory>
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
            <!-- Strip jar signatures. The JVM verifies signed classes at every start, which costs a metadata server
                 almost a second, and excludes them from AOT caches. The signatures add no protection: an attacker
                 who can replace one jar on the class path can replace all of them. -->
            <id>unpack-and-unsign</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <macrodef name="unsign">
                  <attribute name="jar" />
                  <attribute name="from" default="${metadata.lib}" />
                  <sequential>
                    <jar destfile="${project.build.directory}/unsigned/@{jar}" filesetmanifest="skip">
                      <zipfileset src="@{from}/@{jar}">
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
                <delete dir="${project.build.directory}/native" />
                <!-- Ship native libraries unpacked, so that processes do not extract them at every start. -->
                <unzip dest="${project.build.directory}/native">
                  <fileset dir="${metadata.lib}" includes="netty-*-${native.classifier}.jar,rocksdbjni-*.jar" />
                  <fileset dir="${cli.lib}" includes="${accp.jar},sqlite-jdbc-*.jar,zstd-jni-*.jar" />
                  <patternset includes="META-INF/native/*.so,com/amazon/**/*.so" />
                  <patternset includes="${native.rocksdb},${native.sqlite},${native.zstd}" />
                  <mapper type="flatten" />
                </unzip>
                <mkdir dir="${project.build.directory}/unsigned" />
                <unsign jar="org.eclipse.jgit-${version.jgit}.jar" from="${cli.lib}" />
                <unsign jar="${accp.jar}" from="${cli.lib}" />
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
    <profile>
      <id>aarch64</id>
      <activation>
        <os>
          <arch>aarch64</arch>
        </os>
      </activation>
      <properties>
        <native.rocksdb>librocksdbjni-linux-aarch64.so</native.rocksdb>
        <native.sqlite>org/sqlite/native/Linux/aarch64/*.so</native.sqlite>
        <native.zstd>linux/aarch64/*.so</native.zstd>
      </properties>
    </profile>
    <profile>
      <id>release</id>
      <properties>
        <license-texts.phase>prepare-package</license-texts.phase>
      </properties>
      <!-- The only library of which the distribution lacks the other architecture's build. -->
      <dependencies>
        <dependency>
          <groupId>software.amazon.cryptools</groupId>
          <artifactId>AmazonCorrettoCryptoProvider</artifactId>
          <classifier>linux-x86_64</classifier>
          <scope>runtime</scope>
        </dependency>
        <dependency>
          <groupId>software.amazon.cryptools</groupId>
          <artifactId>AmazonCorrettoCryptoProvider</artifactId>
          <classifier>linux-aarch_64</classifier>
          <scope>runtime</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>ciphers</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>copy-dependencies</goal>
                </goals>
                <configuration>
                  <includeArtifactIds>AmazonCorrettoCryptoProvider</includeArtifactIds>
                  <outputDirectory>${project.build.directory}/ciphers</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>prepare-package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                  <skipAttach>true</skipAttach>
                  <skipNotDeployed>false</skipNotDeployed>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>packages</id>
                <phase>package</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${project.basedir}/src/release/build</executable>
                  <arguments>
                    <argument>${project.version}</argument>
                    <argument>${project.build.outputTimestamp}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
