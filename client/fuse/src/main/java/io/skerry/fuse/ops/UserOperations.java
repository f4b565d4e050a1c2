package io.skerry.fuse.ops;

/// The node operation handlers bound to one caller's {@link RequestContext}.
record UserOperations(
    RequestContext surface,
    NameOperations names,
    AttributeOperations attributes,
    ExtendedAttributes extended) {
  static UserOperations of(RequestContext surface, Accounts accounts, ContentOperations contents) {
    return new UserOperations(
        surface,
        new NameOperations(surface),
        new AttributeOperations(surface, contents),
        new ExtendedAttributes(surface, accounts));
  }
}
