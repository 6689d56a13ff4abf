<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>odradek.interop</groupId><artifactId>streams-test-utils</artifactId><version>1</version>
  <packaging>pom</packaging>
  <!-- Apache Kafka's driver for tests of topologies, beside the jars of harness/apache-kafka. -->
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>4.4.0</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
