package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.junit.S3Endpoint;
import io.skerry.junit.SkerryExtension;
import io.skerry.junit.SkerryServer;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.reactive.server.WebTestClient;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@ExtendWith(SkerryExtension.class)
class DocumentsTest {
  private static S3Endpoint bucket;

  private final WebTestClient web;

  DocumentsTest(@LocalServerPort int port) {
    web =
        WebTestClient.bindToServer()
            .baseUrl("http://127.0.0.1:" + port)
            .responseTimeout(Duration.ofMinutes(1))
            .build();
  }

  @DynamicPropertySource
  static void configure(DynamicPropertyRegistry properties) {
    SkerryServer server = SkerryServer.shared();
    bucket = server.newBucket();
    properties.add("skerry.servers", server::address);
    properties.add("skerry.identity", () -> server.identity(SkerryServer.USER).toString());
    properties.add("skerry.directory", bucket::directory);
  }

  @Test
  void uploadIsAFile(FileSystem files) throws Exception {
    web.put()
        .uri("/documents/plan.txt")
        .bodyValue("Meet on Monday")
        .exchange()
        .expectStatus()
        .isOk();
    assertEquals("Meet on Monday", Files.readString(files.getPath(bucket.directory(), "plan.txt")));
  }

  @Test
  void objectIsADocument() {
    web.get().uri("/documents/sales.csv").exchange().expectStatus().isNotFound();
    try (S3Client s3 =
        S3Client.builder()
            .endpointOverride(bucket.uri())
            .region(Region.of(bucket.region()))
            .credentialsProvider(
                () -> AwsBasicCredentials.create(bucket.accessKeyId(), bucket.secretAccessKey()))
            .forcePathStyle(true)
            .build()) {
      s3.putObject(
          it -> it.bucket(bucket.bucket()).key("sales.csv"), RequestBody.fromString("Oslo,30"));
    }
    web.get().uri("/documents/sales.csv").exchange().expectBody(String.class).isEqualTo("Oslo,30");
  }
}
