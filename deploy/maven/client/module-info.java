/// The client library. The unqualified exports are its public API.
module io.skerry.client {
  requires com.github.luben.zstd_jni;
  requires java.logging;
  requires java.naming;
  requires jdk.management;
  requires jdk.unsupported;
  requires static jdk.jfr;
  requires static org.slf4j;

  exports io.skerry.client;
  exports io.skerry.client.admin;
  exports io.skerry.client.auth;
  exports io.skerry.client.config;
  exports io.skerry.client.error;
  exports io.skerry.client.nio;
  exports io.skerry.client.s3;
  exports io.skerry.client.spi;
  exports io.skerry.client.stats;
  exports io.skerry.proto.health;
  exports io.skerry.proto.settings;
  exports io.skerry.proto.types;
  exports io.skerry.transport.security;
  exports io.skerry.proto.content to
      io.skerry.sync;
  exports io.skerry.proto.files to
      io.skerry.sync;
  exports io.skerry.proto.pacing to
      io.skerry.sync;
  exports io.skerry.proto.parallel to
      io.skerry.sync;

  uses io.skerry.client.SkerryProvider;
  uses io.skerry.shaded.io.grpc.LoadBalancerProvider;
  uses io.skerry.shaded.io.grpc.NameResolverProvider;

  provides io.skerry.client.SkerryProvider with
      io.skerry.client.internal.ClusterConnection$Provider;
  provides java.nio.file.spi.FileSystemProvider with
      io.skerry.client.nio.SkerryFileSystemProvider;
  provides io.skerry.shaded.io.grpc.LoadBalancerProvider with
      io.skerry.shaded.io.grpc.internal.PickFirstLoadBalancerProvider;
  provides io.skerry.shaded.io.grpc.NameResolverProvider with
      io.skerry.shaded.io.grpc.internal.DnsNameResolverProvider;
}
