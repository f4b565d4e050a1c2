/// Access to external stores: S3 buckets and directories. A server obtains an {@link
/// io.skerry.store.ObjectStore} from its {@link io.skerry.store.StoreRegistry}.
///
/// Only the classes whose names begin with `S3` use the AWS SDK, so that it is not loaded unless
/// the cluster has such a store.
@NullMarked
package io.skerry.store;

import org.jspecify.annotations.NullMarked;
