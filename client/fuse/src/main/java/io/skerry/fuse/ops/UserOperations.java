package io.skerry.fuse.ops;

/// What the callers of one user see and do: all that begins at a node.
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
