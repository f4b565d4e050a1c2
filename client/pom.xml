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

  <artifactId>skerry-client-parent</artifactId>
  <packaging>pom</packaging>

  <name>Skerry Clients</name>
  <description>The Java client library and the front ends built on it.</description>

  <modules>
    <module>lib/core</module>
    <module>lib/json</module>
    <module>lib/disk</module>
    <module>lib/transfer</module>
    <module>lib/sync</module>
    <module>lib/provision</module>
    <module>frontends/fuse</module>
    <module>frontends/csi</module>
    <module>dev/localcluster</module>
    <module>services/mirror</module>
    <module>services/sync-daemon</module>
    <module>services/web</module>
    <module>services/console</module>
    <module>services/s3</module>
    <module>frontends/cli</module>
    <module>services/worker</module>
    <module>frontends/hadoop</module>
  </modules>

  <!-- The direction of dependencies, which the enforcer checks. A module's directory selects its profile: each is
       activated by a module that has the same parent directory. -->
  <profiles>
    <profile>
      <id>layer-lib</id>
      <activation>
        <file>
          <exists>${basedir}/../core/pom.xml</exists>
        </file>
      </activation>
      <properties>
        <layers.allowed>${layer.proto},${layer.lib},${layer.tests}</layers.allowed>
      </properties>
    </profile>
    <profile>
      <id>layer-services</id>
      <activation>
        <file>
          <exists>${basedir}/../worker/pom.xml</exists>
        </file>
      </activation>
      <properties>
        <layers.allowed>${layer.proto},${layer.lib},${layer.services},${layer.tests}</layers.allowed>
      </properties>
    </profile>
    <profile>
      <id>layer-dev</id>
      <activation>
        <file>
          <exists>${basedir}/../localcluster/pom.xml</exists>
        </file>
      </activation>
      <properties>
        <layers.allowed>${layer.proto},${layer.lib},${layer.dev},${layer.tests}</layers.allowed>
      </properties>
    </profile>
    <profile>
      <id>layer-frontends</id>
      <activation>
        <file>
          <exists>${basedir}/../cli/pom.xml</exists>
        </file>
      </activation>
      <properties>
        <layers.allowed>${layer.proto},${layer.lib},${layer.services},${layer.dev},${layer.frontends},${layer.tests}</layers.allowed>
      </properties>
    </profile>
  </profiles>
</project>
