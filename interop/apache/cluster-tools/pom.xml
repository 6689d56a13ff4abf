<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>odradek.interop</groupId><artifactId>metadata-shell</artifactId><version>1</version>
  <packaging>pom</packaging>
  <!-- Apache Kafka's shell on snapshots of metadata, beside the jars of harness/apache-kafka. -->
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-shell</artifactId><version>4.4.0</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>3.30.4</version></dependency>
  </dependencies>
</project>
