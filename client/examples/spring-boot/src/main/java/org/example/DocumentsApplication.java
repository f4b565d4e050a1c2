package org.example;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/// A web service that keeps documents in Skerry. Spring closes both connections at shutdown.
///
/// Usage: `--skerry.identity=IDENTITY-DIR --skerry.servers=HOST:PORT --skerry.directory=/demo`.
@SpringBootApplication
public class DocumentsApplication {
  public static void main(String[] args) {
    SpringApplication.run(DocumentsApplication.class, args);
  }

  @Bean
  ClientConfig skerryConfig(
      @Value("${skerry.identity}") String identity,
      @Value("${skerry.servers}") List<String> servers)
      throws IOException {
    return ClientConfig.ofIdentity(Path.of(identity), servers);
  }

  @Bean
  Skerry skerry(ClientConfig config) {
    return Skerry.connect(config);
  }

  /// Without the class loader, the JDK would not find the provider in Spring Boot's executable jar.
  @Bean
  FileSystem skerryFileSystem(ClientConfig config) throws IOException {
    return FileSystems.newFileSystem(
        URI.create("skerry://documents/"), Map.of("client", config), Skerry.class.getClassLoader());
  }
}
