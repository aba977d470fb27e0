<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- A build of its own: the build of Balsa neither downloads the other libraries nor imposes its
       versions of shared dependencies on them. -->
  <groupId>io.balsa.comparison</groupId>
  <artifactId>comparison</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <name>Comparison of Raft libraries</name>

  <modules>
    <module>../../../raft-core</module>
    <module>../../../raft-storage</module>
    <module>../../../raft-transport-netty</module>
    <module>harness</module>
    <module>aeron-cluster</module>
    <module>balsa</module>
    <module>jgroups-raft</module>
    <module>microraft</module>
    <module>ratis</module>
    <module>sofajraft</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <balsa.version>0.1.0-SNAPSHOT</balsa.version>
    <aeron-cluster.version>1.51.0</aeron-cluster.version>
    <jgroups-raft.version>1.1.6.Final</jgroups-raft.version>
    <microraft.version>0.9</microraft.version>
    <ratis.version>3.3.0</ratis.version>
    <sofajraft.version>1.4.1</sofajraft.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jspecify.version>1.0.1</jspecify.version>
    <slf4j.version>2.0.20</slf4j.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>${slf4j.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>${project.artifactId}</finalName>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>servers</id>
      <modules>
        <module>../../../raft-extensions/coordination</module>
        <module>../servers</module>
      </modules>
    </profile>
  </profiles>
</project>
