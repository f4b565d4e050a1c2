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

  <artifactId>skerry-client-parent</artifactId>
  <packaging>pom</packaging>

  <name>Skerry Clients</name>
  <description>The Java client library and the front ends built on it.</description>

  <modules>
    <module>lib/core</module>
    <module>lib/transfer</module>
    <module>lib/sync</module>
    <module>lib/provision</module>
    <module>frontends/fuse</module>
    <module>dev/localcluster</module>
    <module>services/mirror</module>
    <module>services/console</module>
    <module>frontends/cli</module>
    <module>services/worker</module>
    <module>frontends/hadoop</module>
  </modules>
</project>
