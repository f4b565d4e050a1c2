package io.skerry.cli.admin.user;

import io.skerry.proto.types.PosixId;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses the ID of a new user or group.
final class PosixIdConverter implements ITypeConverter<Integer> {
  @Override
  public Integer convert(String text) {
    // 0 belongs to the initial administrator, and the library takes it to mean "the next free ID".
    int id = PosixId.parse(text).orElse(0);
    if (id == 0) {
      throw new TypeConversionException(text + " is not a number from 1 to 4294967294");
    }
    return id;
  }
}
