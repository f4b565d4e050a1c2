package io.skerry.metadata.rpc.audit;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.skerry.proto.rpc.AclEntry;
import io.skerry.proto.rpc.ApplyBatchRequest;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.EntryAttributesInfo;
import io.skerry.proto.rpc.ExtendedAttributeInfo;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.OpenFilesRequest;
import io.skerry.proto.rpc.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Formats the arguments of a file operation for the audit log. Uses protobuf reflection, so new
/// methods are covered automatically. Only allowlisted fields are logged: never file data, extended
/// attribute values, handles or keys.
final class AuditSubject {
  /// String and numeric fields to log. File references, ACL entries and flags are always logged.
  private static final Set<String> LOGGED_FIELDS =
      Set.of(
          "namespace",
          "inode",
          "mode",
          "owner",
          "group",
          "size",
          "name",
          "target",
          "object_key",
          "version_id",
          "upload_id",
          "prefix",
          "until_millis",
          "number",
          "numbers");

  /// Maximum length of one value. Longer values are truncated in the middle so that they cannot
  /// push other fields out of the record.
  private static final int MAX_CHARACTERS = 2_048;

  /// Handlers reject requests with more values in one field.
  private static final int MAX_VALUES = 1_000;

  private AuditSubject() {}

  /// Returns whether the request is a mutation, which is the case if it has a request ID.
  static boolean isMutation(Message request) {
    return request.getDescriptorForType().getFields().stream()
        .anyMatch(field ->
            field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && field.getMessageType().equals(RequestId.getDescriptor()));
  }

  /// Returns one subject for each entry of a batch, or the only subject of another request.
  static List<String> all(Message request) {
    List<? extends Message> entries =
        switch (request) {
          case ApplyBatchRequest batch -> batch.getEntriesList();
          case OpenFilesRequest batch -> batch.getFilesList();
          default -> List.of();
        };
    return entries.isEmpty()
        ? List.of(of(request))
        : entries.stream().limit(MAX_VALUES).map(AuditSubject::of).toList();
  }

  /// Returns text such as `source=/demo/a target=/demo/#17/b`, where `#17` is an inode ID.
  static String of(Message request) {
    List<String> pairs = new ArrayList<>();
    for (Map.Entry<FieldDescriptor, Object> field : request.getAllFields().entrySet()) {
      String name = field.getKey().getName();
      List<?> values =
          field.getValue() instanceof List<?> repeated ? repeated : List.of(field.getValue());
      values.stream()
          .limit(MAX_VALUES)
          .flatMap(value -> text(name, value).stream())
          .forEach(text -> pairs.add(name + '=' + truncate(text, MAX_CHARACTERS)));
    }
    return String.join(" ", pairs);
  }

  private static Optional<String> text(String field, Object value) {
    return switch (value) {
      case FileRef file -> Optional.of(path(file));
      case AclEntry entry ->
          Optional.of(
              "%s:%s:%d"
                  .formatted(entry.getTag(), escape(entry.getName()), entry.getPermissions()));
      case EntryAttributesInfo attributes -> Optional.of('{' + of(attributes) + '}');
      case ExtendedAttributeInfo xattr -> Optional.of(escape(xattr.getName()));
      case Boolean flag -> Optional.of(flag.toString());
      case Integer mode when field.equals("mode") -> Optional.of("0" + Integer.toOctalString(mode));
      case String _, Number _ when LOGGED_FIELDS.contains(field) ->
          Optional.of(escape(value.toString()));
      default -> Optional.empty();
    };
  }

  static String truncate(String text, int maxCharacters) {
    int half = maxCharacters / 2;
    return text.length() <= maxCharacters
        ? text
        : text.substring(0, half) + "#..." + text.substring(text.length() - half);
  }

  private static String path(FileRef file) {
    StringBuilder path = new StringBuilder("/").append(escape(file.getNamespace()));
    if (file.getBase() != 0) {
      path.append("/#").append(file.getBase());
    }
    file.getNamesList().forEach(name -> path.append('/').append(escape(name)));
    return path.toString();
  }

  /// Escapes a name so that it cannot be mistaken for another field or an inode ID.
  private static String escape(String name) {
    return name.replace("%", "%25").replace(" ", "%20").replace("#", "%23");
  }

  /// Returns the inode ID in a response. Later calls identify the file by this ID.
  static Optional<Long> inode(Message reply) {
    FieldDescriptor field = reply.getDescriptorForType().findFieldByName("attributes");
    return field != null && reply.getField(field) instanceof Attributes file && file.getInode() != 0
        ? Optional.of(file.getInode())
        : Optional.empty();
  }
}
