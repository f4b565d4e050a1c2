package io.skerry.fuse.ops;

import io.skerry.client.LockSpec;

/// An owner of locks on one file. Owners of different kinds are unrelated.
record LockOwner(LockSpec.Kind kind, long owner) {}
