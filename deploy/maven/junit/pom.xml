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

  <artifactId>skerry-junit</artifactId>

  <name>Skerry for JUnit</name>
  <description>A JUnit extension that starts a throwaway Skerry server for the tests of an application.</description>

  <properties>
    <client.artifact>skerry-client-core</client.artifact>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>${client.artifact}</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-standalone</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.skerry</groupId>
      <artifactId>skerry-sync-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.javassist</groupId>
      <artifactId>javassist</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.skerry.junit</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>publish</id>
      <properties>
        <client.artifact>skerry-client</client.artifact>
        <maven.deploy.skip>false</maven.deploy.skip>
        <!-- The tests need the classes that are not relocated. -->
        <maven.test.skip>true</maven.test.skip>
        <sources.phase>package</sources.phase>
        <sources.includes>deploy/maven/junit/src/main/java/**</sources.includes>
      </properties>
      <dependencies>
        <dependency>
          <groupId>io.skerry</groupId>
          <artifactId>skerry-test-server</artifactId>
          <version>${project.version}</version>
          <scope>runtime</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
