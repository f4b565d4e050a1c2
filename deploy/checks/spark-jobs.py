"""The jobs of the check `spark`: spark-submit spark-jobs.py ROOT SKERRY JOB...

Each works in a folder of its own below ROOT, compares what it reads with what it wrote, and gets one line.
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
root, program, *wanted = sys.argv[1:]
spark = SparkSession.builder.enableHiveSupport().getOrCreate()
spark.sparkContext.setLogLevel("WARN")


def skerry(*words):
    return subprocess.check_output([program, *words], text=True).strip()


def in_cluster(uri):
    return "/" + uri.split("/", 3)[3]


def rows(first=0, end=ROWS, files=4):
    """`day` has characters that Spark escapes in the names of partitions."""
    return spark.range(first, end, numPartitions=files).selectExpr(
        "id", "sha2(string(id), 256) AS text", "concat('a b:%/', id % 3) AS day")


def digest(table):
    return tuple(table.selectExpr("count(*)", "bit_xor(xxhash64(id, text, day))").first())


def same(read, written):
    assert digest(read) == digest(written), "what is read differs from what was written"


def until(condition, what):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, f"not within two minutes: {what}"
        time.sleep(0.1)


def plain(kind, at):
    rows().write.format(kind).partitionBy("day").save(at)
    rows(ROWS, 2 * ROWS).write.format(kind).partitionBy("day").mode("append").save(at)
    table = spark.read.format(kind).schema(rows().schema)
    if os.environ["SABOTAGE"] == "true":
        rows(0, 1).write.format(kind).partitionBy("day").mode("append").save(at)
    same(table.load(at), rows(0, 2 * ROWS))


def parquet(at):
    plain("parquet", at)
    one_day = rows(0, 30).where("id % 3 = 0")
    one_day.write.partitionBy("day").option("partitionOverwriteMode", "dynamic").mode("overwrite").parquet(at)
    same(spark.read.parquet(at), rows(0, 2 * ROWS).where("id % 3 != 0").union(one_day))


def orc(at):
    plain("orc", at)


def text(at):
    plain("csv", at + "/csv")
    rows().write.option("compression", "gzip").json(at + "/json")
    same(spark.read.json(at + "/js*/part-*"), rows())


def metrics(at):
    """Spark knows how much its tasks have read."""
    context = spark.sparkContext

    def read_so_far():
        with urlopen(f"{context.uiWebUrl}/api/v1/applications/{context.applicationId}/stages") as answer:
            return sum(stage["inputBytes"] for stage in json.load(answer))

    rows().write.parquet(at)
    before = read_so_far()
    same(spark.read.parquet(at), rows())
    until(lambda: read_so_far() - before >= 32 * ROWS, "input bytes are counted")


def hive(at):
    spark.sql(f"CREATE TABLE h (id BIGINT, text STRING) PARTITIONED BY (day STRING) STORED AS TEXTFILE LOCATION '{at}'")
    spark.sql("SET hive.exec.dynamic.partition.mode=nonstrict")
    rows(0, 10).write.insertInto("h")
    rows().write.insertInto("h", overwrite=True)
    same(spark.table("h"), rows())
    rows().write.saveAsTable("managed")
    spark.sql("ALTER TABLE managed RENAME TO renamed")
    same(spark.table("renamed"), rows())
    spark.sql("TRUNCATE TABLE renamed")
    assert spark.table("renamed").count() == 0
    spark.sql("DROP TABLE renamed")


def streaming(at):
    """A query with state is stopped in the midst of its work and goes on from its checkpoint: each row once."""
    def start():
        source = spark.readStream.schema(rows().schema).option("maxFilesPerTrigger", 1).parquet(at + "/in")
        return source.dropDuplicates(["id"]).writeStream.option("checkpointLocation", at + "/state").start(at + "/out")

    rows(0, 6_000).write.parquet(at + "/in")
    rows(3_000, 9_000).write.mode("append").parquet(at + "/in")
    for _ in range(3):
        query = start()
        until(lambda: query.lastProgress or not query.isActive, "a batch")
        query.stop()
        assert query.exception() is None, query.exception()
    query = start()
    query.processAllAvailable()
    query.stop()
    same(spark.read.parquet(at + "/out"), rows(0, 9_000))


def transactions(table):
    """Writers race for the next version; none of their commits is lost."""
    with ThreadPoolExecutor(4) as writers:
        list(writers.map(lambda i: rows(i * 1_000, (i + 1) * 1_000, 1).write.insertInto(table), range(12)))
    spark.sql(f"DELETE FROM {table} WHERE id % 7 = 0")
    same(spark.table(table), rows(0, 12_000).where("id % 7 != 0"))


def delta(at):
    spark.sql(f"CREATE TABLE d (id BIGINT, text STRING, day STRING) USING delta LOCATION '{at}'")
    transactions("d")


def iceberg(_):
    spark.sql("CREATE TABLE iceberg.db.t (id BIGINT, text STRING, day STRING) USING iceberg"
              " TBLPROPERTIES ('commit.retry.num-retries' = '20')")
    transactions("iceberg.db.t")


def faults(at):
    """The leader and a storage node die during one write. No task is tried twice."""
    many = rows(0, 40 * ROWS, 80)
    with ThreadPoolExecutor(1) as beside:
        writing = beside.submit(many.write.parquet, at)
        until(lambda: writing.done() or "faults" in skerry("ls", in_cluster(root)), "the write begins")
        skerry("dev", "kill", "leader:1")
        skerry("dev", "kill", "s1")
        assert not writing.done(), writing.exception() or "the write was over before"
        writing.result()
    same(spark.read.parquet(at), many)


failed = False
hadoop = spark.sparkContext._jvm.org.apache.hadoop.util.VersionInfo.getVersion()
print(f"job: Spark {spark.version} with Hadoop {hadoop}", flush=True)
for name in wanted:
    begun = time.monotonic()
    try:
        globals()[name](f"{root}/{name}")
        result = "PASS"
    except Exception:
        traceback.print_exc()
        result, failed = "FAIL", True
    print(f"job: {name}: {result} in {time.monotonic() - begun:.0f} s", flush=True)
spark.stop()
sys.exit(failed)
