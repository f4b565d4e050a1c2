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
import io.skerry.proto.rpc.AccessTokenServiceOuterClass;
import io.skerry.proto.rpc.AttributeServiceOuterClass;
import io.skerry.proto.rpc.BackupServiceOuterClass;
import io.skerry.proto.rpc.CallServiceOuterClass;
import io.skerry.proto.rpc.ChunkServiceOuterClass;
import io.skerry.proto.rpc.ClusterServiceOuterClass;
import io.skerry.proto.rpc.Common;
import io.skerry.proto.rpc.FeedServiceOuterClass;
import io.skerry.proto.rpc.KeyServiceOuterClass;
import io.skerry.proto.rpc.LockServiceOuterClass;
import io.skerry.proto.rpc.NamespaceServiceOuterClass;
import io.skerry.proto.rpc.StorageMembership;
import io.skerry.proto.rpc.TaskServiceOuterClass;
import io.skerry.proto.rpc.TrashServiceOuterClass;
import io.skerry.proto.stored.Log;
import io.skerry.proto.stored.Rows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Methods, fields and values of enums stay what other versions take them for.
final class MessageFormTest {
  private static final Path SOURCES = Path.of("src/main/protobuf");
  private static final Path KEPT = Path.of("src/test/resources/messages.txt");

  private static final List<FileDescriptor> FILES =
      List.of(
          AccessTokenServiceOuterClass.getDescriptor(),
          AttributeServiceOuterClass.getDescriptor(),
          BackupServiceOuterClass.getDescriptor(),
          CallServiceOuterClass.getDescriptor(),
          ChunkServiceOuterClass.getDescriptor(),
          ClusterServiceOuterClass.getDescriptor(),
          Common.getDescriptor(),
          FeedServiceOuterClass.getDescriptor(),
          KeyServiceOuterClass.getDescriptor(),
          LockServiceOuterClass.getDescriptor(),
          NamespaceServiceOuterClass.getDescriptor(),
          StorageMembership.getDescriptor(),
          TaskServiceOuterClass.getDescriptor(),
          TrashServiceOuterClass.getDescriptor(),
          Log.getDescriptor(),
          Rows.getDescriptor());

  /// A method of a service, a field of a message or a value of an enum.
  private record Part(String of, String form) {}

  @Test
  void everyFileIsLookedAt() throws IOException {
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
  void nothingChangesAndWhatIsNewIsWrittenDown() throws IOException {
    List<Part> kept = new ArrayList<>();
    for (String line : Files.readAllLines(KEPT)) {
      String[] words = line.split(" ", -1);
      Stream.of(words).skip(1).forEach(form -> kept.add(new Part(words[0], form)));
    }
    List<Part> now = new ArrayList<>();
    for (FileDescriptor file : FILES) {
      file.getServices().forEach(service -> add(service, now));
      file.getMessageTypes().forEach(message -> add(message, now));
      file.getEnumTypes().forEach(type -> add(type, now));
    }

    String gone = lines(kept, now);
    assertTrue(gone.isEmpty(), "other versions rely on what has changed or gone:\n" + gone);
    String fresh = lines(now, kept);
    assertTrue(fresh.isEmpty(), "add to the end of " + KEPT + ":\n" + fresh);
  }

  /// The parts that are not among the others, as the file has them.
  private static String lines(List<Part> parts, List<Part> others) {
    Map<String, String> lines = new TreeMap<>();
    parts.stream()
        .filter(part -> !others.contains(part))
        .forEach(part -> lines.merge(part.of(), ' ' + part.form(), String::concat));
    return lines.entrySet().stream()
        .map(line -> line.getKey() + line.getValue() + '\n')
        .collect(Collectors.joining());
  }

  private static void add(ServiceDescriptor service, List<Part> parts) {
    for (MethodDescriptor method : service.getMethods()) {
      String request = method.getInputType().getName() + (method.isClientStreaming() ? "*" : "");
      String reply = method.getOutputType().getName() + (method.isServerStreaming() ? "*" : "");
      parts.add(new Part(service.getFullName(), method.getName() + ':' + request + ':' + reply));
    }
  }

  private static void add(Descriptor message, List<Part> parts) {
    for (FieldDescriptor field : message.getFields()) {
      String form = field.getNumber() + ":" + field.getName() + ':' + type(field) + label(field);
      parts.add(new Part(message.getFullName(), form));
    }
    message.getNestedTypes().forEach(nested -> add(nested, parts));
    message.getEnumTypes().forEach(nested -> add(nested, parts));
  }

  private static void add(EnumDescriptor type, List<Part> parts) {
    type.getValues()
        .forEach(
            it -> parts.add(new Part(type.getFullName(), it.getNumber() + ":" + it.getName())));
  }

  private static String type(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE -> field.getMessageType().getName();
      case ENUM -> field.getEnumType().getName();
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
