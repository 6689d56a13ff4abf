<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>odradek.interop</groupId><artifactId>flink-cep</artifactId><version>1</version>
  <packaging>pom</packaging>
  <!-- Flink CEP, and Flink's own harness that runs one operator without a cluster. -->
  <properties><flink>2.3.0</flink></properties>
  <dependencies>
    <dependency><groupId>org.apache.flink</groupId><artifactId>flink-cep</artifactId><version>${flink}</version></dependency>
    <dependency><groupId>org.apache.flink</groupId><artifactId>flink-streaming-java</artifactId><version>${flink}</version></dependency>
    <dependency><groupId>org.apache.flink</groupId><artifactId>flink-runtime</artifactId><version>${flink}</version><type>test-jar</type></dependency>
    <dependency>
      <groupId>org.apache.flink</groupId><artifactId>flink-test-utils-junit</artifactId><version>${flink}</version>
      <exclusions><exclusion><groupId>org.testcontainers</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
