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

  <artifactId>skerry-client</artifactId>

  <name>Skerry Client</name>
  <description>The Java client library and java.nio.file provider of the Skerry distributed file system.</description>

  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <license-texts.phase>prepare-package</license-texts.phase>
    <sources.phase>package</sources.phase>
    <sources.includes>
      proto/api/src/main/java/**
      proto/transport/src/main/java/**
      client/lib/core/src/main/java/**
    </sources.includes>
  </properties>

  <dependencies>
    <!-- Optional, so that it does not reach the modules that depend on this one. -->
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-client-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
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
                  <exclude>com.github.luben:zstd-jni</exclude>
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
