package io.skerry.metadata.model.object;

/// An object's headers and tags in the gateway's text formats; empty if absent. They are extended
/// attributes of its file.
public record ObjectMetadata(String headers, String tags) {
  public static final ObjectMetadata NONE = new ObjectMetadata("", "");
  public static final String HEADERS_ATTRIBUTE = "user.s3.meta";
  public static final String TAGS_ATTRIBUTE = "user.s3.tags";
}
