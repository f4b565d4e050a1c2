<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.skerry</groupId>
    <artifactId>skerry-maven</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>skerry-sync</artifactId>

  <name>Skerry Sync</name>
  <description>Folder synchronization and encrypted offline replicas for the Skerry distributed file system.</description>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <maven.deploy.skip>false</maven.deploy.skip>
    <license-texts.phase>prepare-package</license-texts.phase>
    <sources.phase>package</sources.phase>
    <sources.includes>
      client/lib/disk/src/main/java/**
      client/lib/transfer/src/main/java/**
      client/lib/sync/src/main/java/**
    </sources.includes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-sync-core</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.skerry</groupId>
          <artifactId>skerry-client-core</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>relocate</id>
            <configuration>
              <artifactSet>
                <excludes combine.children="append">
                  <exclude>io.skerry:skerry-client</exclude>
                  <exclude>com.github.luben:zstd-jni</exclude>
                  <exclude>org.xerial:sqlite-jdbc</exclude>
                  <exclude>org.slf4j:slf4j-api</exclude>
                </excludes>
              </artifactSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>add-module-info</goal>
            </goals>
            <configuration>
              <overwriteExistingFiles>true</overwriteExistingFiles>
              <module>
                <moduleInfoFile>${project.basedir}/module-info.java</moduleInfoFile>
              </module>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
