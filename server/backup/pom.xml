<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.verdigris</groupId>
    <artifactId>verdigris</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>verdigris-backup</artifactId>
  <name>Verdigris backup</name>
  <description>Backup and restore of a node's database.</description>

  <properties>
    <test.fixtures>${store.fixtures}</test.fixtures>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-access</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-component</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-node</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-store</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.verdigris</groupId>
      <artifactId>verdigris-importer</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
    </dependency>
    <dependency>
      <!-- Exchanges a Kubernetes service account token for role credentials. -->
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sts</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- `mvn test -pl server/backup -am -Ps3`: tests backups against an S3-compatible server, which
           needs 150 jars and is therefore not part of the default build. -->
      <id>s3</id>
      <dependencies>
        <dependency>
          <groupId>org.gaul</groupId>
          <artifactId>s3proxy</artifactId>
          <version>4.4.0</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <!-- S3Proxy depends on several versions, and Maven would select one that is too old. -->
          <groupId>com.fasterxml.jackson.core</groupId>
          <artifactId>jackson-annotations</artifactId>
          <version>2.23</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes>
                <include>**/*IT.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
