package io.skerry.client.admin;

/// An inclusive range of unsigned user IDs.
public record IdRange(int first, int last) {
  public boolean contains(int id) {
    return Integer.compareUnsigned(first, id) <= 0 && Integer.compareUnsigned(id, last) <= 0;
  }

  @Override
  public String toString() {
    return first == last
        ? Integer.toUnsignedString(first)
        : Integer.toUnsignedString(first) + "-" + Integer.toUnsignedString(last);
  }
}
