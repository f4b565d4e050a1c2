package io.skerry.s3.api;

import io.skerry.client.s3.Upload;
import io.skerry.s3.payload.Checksum;
import io.skerry.s3.payload.ChecksumAlgorithm;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.util.Optional;

/// How the checksum of a multipart object follows from those of its parts.
///
/// @param type [Checksum#COMPOSITE] or [Checksum#FULL_OBJECT]
record UploadChecksum(ChecksumAlgorithm algorithm, String type) {
  /// Returns what a CreateMultipartUpload request asks for.
  static Optional<UploadChecksum> requested(S3Request request) throws S3Exception {
    return parse(request.header("x-amz-checksum-algorithm"), request.header("x-amz-checksum-type"));
  }

  static Optional<UploadChecksum> of(Upload upload) throws S3Exception {
    String[] fields = upload.checksumAlgorithm().split(":", -1);
    return parse(fields[0], fields.length > 1 ? fields[1] : "");
  }

  private static Optional<UploadChecksum> parse(String name, String type) throws S3Exception {
    Optional<ChecksumAlgorithm> algorithm = ChecksumAlgorithm.parse(name);
    if (algorithm.isEmpty()) {
      if (!type.isEmpty()) {
        throw S3Error.INVALID_REQUEST.because("A checksum type needs a checksum algorithm.");
      }
      return Optional.empty();
    }
    boolean onlyFull = algorithm.get() == ChecksumAlgorithm.CRC64NVME;
    String actual = type.isEmpty() ? (onlyFull ? Checksum.FULL_OBJECT : Checksum.COMPOSITE) : type;
    if (actual.equals(Checksum.FULL_OBJECT)
        ? !algorithm.get().isCrc()
        : onlyFull || !actual.equals(Checksum.COMPOSITE)) {
      throw S3Error.INVALID_REQUEST.because(
          name + " does not support the checksum type " + type + ".");
    }
    return Optional.of(new UploadChecksum(algorithm.get(), actual));
  }

  /// Returns the form for [Upload#checksumAlgorithm].
  String stored() {
    return algorithm + ":" + type;
  }
}
