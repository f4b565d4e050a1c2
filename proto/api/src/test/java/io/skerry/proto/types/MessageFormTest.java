package io.skerry.proto.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.skerry.proto.mirror.Account;
import io.skerry.proto.mirror.Mirror;
import io.skerry.proto.rpc.AccessServiceOuterClass;
import io.skerry.proto.rpc.Activity;
import io.skerry.proto.rpc.AttributeServiceOuterClass;
import io.skerry.proto.rpc.AuditServiceOuterClass;
import io.skerry.proto.rpc.BackupServiceOuterClass;
import io.skerry.proto.rpc.CallServiceOuterClass;
import io.skerry.proto.rpc.ChunkServiceOuterClass;
import io.skerry.proto.rpc.ClientServiceOuterClass;
import io.skerry.proto.rpc.ClusterServiceOuterClass;
import io.skerry.proto.rpc.Common;
import io.skerry.proto.rpc.CredentialServiceOuterClass;
import io.skerry.proto.rpc.FeedServiceOuterClass;
import io.skerry.proto.rpc.GatewayServiceOuterClass;
import io.skerry.proto.rpc.KeyServiceOuterClass;
import io.skerry.proto.rpc.LinkServiceOuterClass;
import io.skerry.proto.rpc.LockServiceOuterClass;
import io.skerry.proto.rpc.MirrorServiceOuterClass;
import io.skerry.proto.rpc.NamespaceServiceOuterClass;
import io.skerry.proto.rpc.ObjectServiceOuterClass;
import io.skerry.proto.rpc.PartnerServiceOuterClass;
import io.skerry.proto.rpc.PeerServiceOuterClass;
import io.skerry.proto.rpc.RollbackServiceOuterClass;
import io.skerry.proto.rpc.ShareServiceOuterClass;
import io.skerry.proto.rpc.SignOnServiceOuterClass;
import io.skerry.proto.rpc.SnapshotServiceOuterClass;
import io.skerry.proto.rpc.StorageMembership;
import io.skerry.proto.rpc.StoreServiceOuterClass;
import io.skerry.proto.rpc.SyncJobServiceOuterClass;
import io.skerry.proto.rpc.TaskServiceOuterClass;
import io.skerry.proto.rpc.TrashServiceOuterClass;
import io.skerry.proto.rpc.VersionServiceOuterClass;
import io.skerry.proto.stored.Locations;
import io.skerry.proto.stored.Log;
import io.skerry.proto.stored.Rollback;
import io.skerry.proto.stored.Rows;
import io.skerry.proto.stored.Withdrawal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares every protobuf method, field, enum value and error code with a sorted golden file, so
/// that wire and disk format changes show up in review. `-Dskerry.updateGolden=true` regenerates
/// the file. `ReleasedFormatsTest` then fails if a line of a release is gone.
final class MessageFormTest {
  private static final Path SOURCES = Path.of("src/main/protobuf");
  private static final Path GOLDEN = Path.of("src/test/resources/messages.txt");

  private static final List<FileDescriptor> FILES =
      List.of(
          CredentialServiceOuterClass.getDescriptor(),
          GatewayServiceOuterClass.getDescriptor(),
          SyncJobServiceOuterClass.getDescriptor(),
          RollbackServiceOuterClass.getDescriptor(),
          Rollback.getDescriptor(),
          Withdrawal.getDescriptor(),
          PeerServiceOuterClass.getDescriptor(),
          AttributeServiceOuterClass.getDescriptor(),
          BackupServiceOuterClass.getDescriptor(),
          CallServiceOuterClass.getDescriptor(),
          ChunkServiceOuterClass.getDescriptor(),
          ClientServiceOuterClass.getDescriptor(),
          ClusterServiceOuterClass.getDescriptor(),
          Common.getDescriptor(),
          Activity.getDescriptor(),
          FeedServiceOuterClass.getDescriptor(),
          KeyServiceOuterClass.getDescriptor(),
          LockServiceOuterClass.getDescriptor(),
          NamespaceServiceOuterClass.getDescriptor(),
          StorageMembership.getDescriptor(),
          StoreServiceOuterClass.getDescriptor(),
          TaskServiceOuterClass.getDescriptor(),
          SnapshotServiceOuterClass.getDescriptor(),
          ShareServiceOuterClass.getDescriptor(),
          TrashServiceOuterClass.getDescriptor(),
          VersionServiceOuterClass.getDescriptor(),
          ObjectServiceOuterClass.getDescriptor(),
          AuditServiceOuterClass.getDescriptor(),
          LinkServiceOuterClass.getDescriptor(),
          SignOnServiceOuterClass.getDescriptor(),
          Account.getDescriptor(),
          AccessServiceOuterClass.getDescriptor(),
          Mirror.getDescriptor(),
          MirrorServiceOuterClass.getDescriptor(),
          PartnerServiceOuterClass.getDescriptor(),
          Locations.getDescriptor(),
          Log.getDescriptor(),
          Rows.getDescriptor());

  @Test
  void coversEveryProtoFile() throws IOException {
    try (Stream<Path> files = Files.walk(SOURCES)) {
      assertEquals(
          files
              .map(file -> SOURCES.relativize(file).toString())
              .filter(name -> name.endsWith(".proto"))
              .sorted()
              .toList(),
          FILES.stream().map(FileDescriptor::getName).sorted().toList());
    }
  }

  @Test
  void schemaMatchesGoldenFile() throws IOException {
    List<String> actual = new ArrayList<>();
    for (FileDescriptor file : FILES) {
      file.getServices().forEach(service -> add(service, actual));
      file.getMessageTypes().forEach(message -> add(message, actual));
      file.getEnumTypes().forEach(type -> add(type, actual));
    }
    for (ErrorCode code : ErrorCode.values()) {
      actual.add("ErrorCode " + code.number() + ':' + code);
    }
    Collections.sort(actual);
    if (Boolean.getBoolean("skerry.updateGolden")) {
      Files.write(GOLDEN, actual);
    }

    List<String> expected = Files.readAllLines(GOLDEN);
    assertTrue(
        expected.equals(actual),
        () ->
            "The schema differs from %s. If intended, run with -Dskerry.updateGolden=true.%n%s%s"
                .formatted(
                    GOLDEN,
                    difference("- ", expected, actual),
                    difference("+ ", actual, expected)));
  }

  private static String difference(String prefix, List<String> lines, List<String> others) {
    return lines.stream()
        .filter(line -> !others.contains(line))
        .map(line -> prefix + line + '\n')
        .collect(Collectors.joining());
  }

  private static void add(ServiceDescriptor service, List<String> lines) {
    for (MethodDescriptor method : service.getMethods()) {
      String request = method.getInputType().getName() + (method.isClientStreaming() ? "*" : "");
      String reply = method.getOutputType().getName() + (method.isServerStreaming() ? "*" : "");
      lines.add(service.getFullName() + ' ' + method.getName() + ':' + request + ':' + reply);
    }
  }

  private static void add(Descriptor message, List<String> lines) {
    for (FieldDescriptor field : message.getFields()) {
      String signature =
          field.getNumber() + ":" + field.getName() + ':' + type(field) + label(field);
      lines.add(message.getFullName() + ' ' + signature);
    }
    message.getNestedTypes().forEach(nested -> add(nested, lines));
    message.getEnumTypes().forEach(nested -> add(nested, lines));
  }

  private static void add(EnumDescriptor type, List<String> lines) {
    type.getValues()
        .forEach(it -> lines.add(type.getFullName() + ' ' + it.getNumber() + ":" + it.getName()));
  }

  private static String type(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE -> field.getMessageType().getFullName();
      case ENUM -> field.getEnumType().getFullName();
      default -> field.getType().name().toLowerCase(Locale.ROOT);
    };
  }

  private static String label(FieldDescriptor field) {
    if (field.toProto().getProto3Optional()) {
      return "?";
    }
    return Optional.ofNullable(field.getContainingOneof())
        .map(OneofDescriptor::getName)
        .map(name -> '|' + name)
        .orElse(field.isRepeated() ? "*" : "");
  }
}
