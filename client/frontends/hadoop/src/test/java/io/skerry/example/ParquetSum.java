package io.skerry.example;

import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.LongWritable;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.mapreduce.Job;
import org.apache.hadoop.mapreduce.Mapper;
import org.apache.hadoop.mapreduce.lib.input.FileInputFormat;
import org.apache.hadoop.mapreduce.lib.output.FileOutputFormat;
import org.apache.hadoop.mapreduce.lib.reduce.LongSumReducer;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.example.ExampleInputFormat;
import org.apache.parquet.hadoop.example.ExampleOutputFormat;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;

/// Converts "word number" lines to Parquet, then reads them back and sums the numbers per word.
/// Usage: `ParquetSum INPUT PARQUET OUTPUT`.
public final class ParquetSum {
  private static final MessageType ROW =
      MessageTypeParser.parseMessageType(
          "message row { required binary word (STRING); required int64 number; }");

  private ParquetSum() {}

  /// Converts each line to a row.
  public static final class RowMapper extends Mapper<LongWritable, Text, Void, Group> {
    @Override
    protected void map(LongWritable position, Text line, Context context)
        throws IOException, InterruptedException {
      String[] parts = line.toString().split(" ", -1);
      Group row = new SimpleGroup(ROW);
      row.add("word", parts[0]);
      row.add("number", Long.parseLong(parts[1]));
      context.write(null, row);
    }
  }

  /// Emits a (word, number) pair for each row.
  public static final class NumberMapper extends Mapper<Void, Group, Text, LongWritable> {
    @Override
    protected void map(Void unused, Group row, Context context)
        throws IOException, InterruptedException {
      context.write(new Text(row.getString("word", 0)), new LongWritable(row.getLong("number", 0)));
    }
  }

  public static void main(String[] arguments) throws Exception {
    Path parquet = new Path(arguments[1]);
    Job writeJob = Job.getInstance(new Configuration(), "write Parquet");
    writeJob.setMapperClass(RowMapper.class);
    writeJob.setNumReduceTasks(0);
    writeJob.setOutputFormatClass(ExampleOutputFormat.class);
    ExampleOutputFormat.setSchema(writeJob, ROW);
    run(writeJob, new Path(arguments[0]), parquet);

    Job readJob = Job.getInstance(new Configuration(), "read Parquet");
    readJob.setInputFormatClass(ExampleInputFormat.class);
    readJob.setMapperClass(NumberMapper.class);
    readJob.setReducerClass(LongSumReducer.class);
    readJob.setOutputKeyClass(Text.class);
    readJob.setOutputValueClass(LongWritable.class);
    run(readJob, parquet, new Path(arguments[2]));
  }

  private static void run(Job job, Path input, Path output) throws Exception {
    job.setJarByClass(ParquetSum.class);
    FileInputFormat.addInputPath(job, input);
    FileOutputFormat.setOutputPath(job, output);
    if (!job.waitForCompletion(false)) {
      throw new IOException("the job \"" + job.getJobName() + "\" failed");
    }
  }
}
