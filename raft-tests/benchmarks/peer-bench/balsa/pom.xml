<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa.comparison</groupId>
    <artifactId>comparison</artifactId>
    <version>1</version>
  </parent>

  <artifactId>balsa</artifactId>

  <dependencies>
    <dependency>
      <groupId>io.balsa.comparison</groupId>
      <artifactId>harness</artifactId>
      <version>1</version>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-storage</artifactId>
      <version>${balsa.version}</version>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-transport-netty</artifactId>
      <version>${balsa.version}</version>
    </dependency>
  </dependencies>
</project>
