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
    <module>core</module>
    <module>transfer</module>
    <module>sync</module>
    <module>fuse</module>
    <module>localcluster</module>
    <module>console</module>
    <module>cli</module>
    <module>worker</module>
    <module>standalone</module>
    <module>hadoop</module>
  </modules>
</project>
