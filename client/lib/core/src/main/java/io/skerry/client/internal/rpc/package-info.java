/// Routes requests to the leader of a metadata group and retries them until their deadline. Start
/// at [MetadataRouter].
@NullMarked
package io.skerry.client.internal.rpc;

import org.jspecify.annotations.NullMarked;
