package io.skerry.fuse.ops;

/// The node operation handlers bound to one caller's {@link RequestContext}.
record UserOperations(
    RequestContext context,
    NameOperations names,
    AttributeOperations attributes,
    ExtendedAttributes xattrs) {
  static UserOperations of(
      RequestContext context, AccountIdCache accounts, ContentOperations contents) {
    return new UserOperations(
        context,
        new NameOperations(context),
        new AttributeOperations(context, contents),
        new ExtendedAttributes(context, accounts));
  }
}
