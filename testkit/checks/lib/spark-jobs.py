"""Jobs for the spark check.

Usage: spark-submit spark-jobs.py ROOT SKERRY JOB...

Each job uses its own directory under ROOT, verifies the data it wrote, and prints one result line.
"""
import json
import os
import subprocess
import sys
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from urllib.request import urlopen

from pyspark.sql import SparkSession

ROWS = 100_000
root, program, *selected = sys.argv[1:]
spark = SparkSession.builder.enableHiveSupport().getOrCreate()
spark.sparkContext.setLogLevel("WARN")


def skerry(*args):
    return subprocess.check_output([program, *args], text=True).strip()


def cluster_path(uri):
    return "/" + uri.split("/", 3)[3]


def rows(first=0, end=ROWS, files=4):
    """`day` has characters that Spark escapes in the names of partitions."""
    return spark.range(first, end, numPartitions=files).selectExpr(
        "id", "sha2(string(id), 256) AS text", "concat('a b:%/', id % 3) AS day")


def digest(table):
    return tuple(table.selectExpr("count(*)", "bit_xor(xxhash64(id, text, day))").first())


def assert_same(read, written):
    assert digest(read) == digest(written), "the data read differs from the data written"


def wait_until(condition, description):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, f"timed out after two minutes waiting for {description}"
        time.sleep(0.1)


def round_trip(kind, path):
    rows().write.format(kind).partitionBy("day").save(path)
    rows(ROWS, 2 * ROWS).write.format(kind).partitionBy("day").mode("append").save(path)
    table = spark.read.format(kind).schema(rows().schema)
    if os.environ["SABOTAGE"] == "true":
        rows(0, 1).write.format(kind).partitionBy("day").mode("append").save(path)
    assert_same(table.load(path), rows(0, 2 * ROWS))


def parquet(path):
    round_trip("parquet", path)
    one_day = rows(0, 30).where("id % 3 = 0")
    one_day.write.partitionBy("day").option("partitionOverwriteMode", "dynamic").mode("overwrite").parquet(path)
    assert_same(spark.read.parquet(path), rows(0, 2 * ROWS).where("id % 3 != 0").union(one_day))


def orc(path):
    round_trip("orc", path)


def text(path):
    round_trip("csv", path + "/csv")
    rows().write.option("compression", "gzip").json(path + "/json")
    assert_same(spark.read.json(path + "/js*/part-*"), rows())


def metrics(path):
    """Verifies that Spark's input metrics count the bytes read."""
    context = spark.sparkContext

    def read_so_far():
        with urlopen(f"{context.uiWebUrl}/api/v1/applications/{context.applicationId}/stages") as response:
            return sum(stage["inputBytes"] for stage in json.load(response))

    rows().write.parquet(path)
    before = read_so_far()
    assert_same(spark.read.parquet(path), rows())
    wait_until(lambda: read_so_far() - before >= 32 * ROWS, "input byte metrics")


def hive(path):
    spark.sql(f"CREATE TABLE h (id BIGINT, text STRING) PARTITIONED BY (day STRING) STORED AS TEXTFILE LOCATION '{path}'")
    spark.sql("SET hive.exec.dynamic.partition.mode=nonstrict")
    rows(0, 10).write.insertInto("h")
    rows().write.insertInto("h", overwrite=True)
    assert_same(spark.table("h"), rows())
    rows().write.saveAsTable("managed")
    spark.sql("ALTER TABLE managed RENAME TO renamed")
    assert_same(spark.table("renamed"), rows())
    spark.sql("TRUNCATE TABLE renamed")
    assert spark.table("renamed").count() == 0
    spark.sql("DROP TABLE renamed")


def streaming(path):
    """Interrupts a stateful query and resumes it from its checkpoint. Each row must appear exactly once."""
    def start():
        source = spark.readStream.schema(rows().schema).option("maxFilesPerTrigger", 1).parquet(path + "/in")
        return source.dropDuplicates(["id"]).writeStream.option("checkpointLocation", path + "/state").start(path + "/out")

    rows(0, 6_000).write.parquet(path + "/in")
    rows(3_000, 9_000).write.mode("append").parquet(path + "/in")
    for _ in range(3):
        query = start()
        wait_until(lambda: query.lastProgress or not query.isActive, "a batch")
        query.stop()
        assert query.exception() is None, query.exception()
    query = start()
    query.processAllAvailable()
    query.stop()
    assert_same(spark.read.parquet(path + "/out"), rows(0, 9_000))


def transactions(table):
    """Verifies that no commit is lost when writers race for the next table version."""
    with ThreadPoolExecutor(4) as writers:
        list(writers.map(lambda i: rows(i * 1_000, (i + 1) * 1_000, 1).write.insertInto(table), range(12)))
    spark.sql(f"DELETE FROM {table} WHERE id % 7 = 0")
    assert_same(spark.table(table), rows(0, 12_000).where("id % 7 != 0"))


def delta(path):
    spark.sql(f"CREATE TABLE d (id BIGINT, text STRING, day STRING) USING delta LOCATION '{path}'")
    transactions("d")


def iceberg(_):
    spark.sql("CREATE TABLE iceberg.db.t (id BIGINT, text STRING, day STRING) USING iceberg"
              " TBLPROPERTIES ('commit.retry.num-retries' = '20')")
    transactions("iceberg.db.t")


def faults(path):
    """Kills the leader and a storage node during a write, which must succeed without task retries."""
    many = rows(0, 40 * ROWS, 80)
    with ThreadPoolExecutor(1) as executor:
        writing = executor.submit(many.write.parquet, path)
        wait_until(lambda: writing.done() or "faults" in skerry("ls", cluster_path(root)), "the write to start")
        skerry("dev", "kill", "--no-wait", "leader:1")
        skerry("dev", "kill", "--no-wait", "s1")
        assert not writing.done(), writing.exception() or "the write finished before the servers were killed"
        writing.result()
    assert_same(spark.read.parquet(path), many)


failed = False
hadoop = spark.sparkContext._jvm.org.apache.hadoop.util.VersionInfo.getVersion()
print(f"job: Spark {spark.version} with Hadoop {hadoop}", flush=True)
for name in selected:
    started = time.monotonic()
    try:
        globals()[name](f"{root}/{name}")
        result = "PASS"
    except Exception:
        traceback.print_exc()
        result, failed = "FAIL", True
    print(f"job: {name}: {result} in {time.monotonic() - started:.0f} s", flush=True)
spark.stop()
sys.exit(failed)
