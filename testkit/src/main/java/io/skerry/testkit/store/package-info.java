/// An S3 server and a fault-injecting proxy, for tests of external stores.
@NullMarked
package io.skerry.testkit.store;

import org.jspecify.annotations.NullMarked;
