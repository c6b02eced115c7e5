DROP TABLE merge_queue;
