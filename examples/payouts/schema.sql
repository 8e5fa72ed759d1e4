CREATE DATABASE payouts;
USE payouts;
CREATE TABLE sellers (name varchar(64) PRIMARY KEY, balance bigint NOT NULL);
CREATE TABLE payouts (id varchar(64) PRIMARY KEY, seller varchar(64) NOT NULL, amount bigint NOT NULL, is_paid bool NOT NULL DEFAULT false);
INSERT INTO sellers VALUES ('ana', 1000000), ('ben', 1000000), ('chen', 1000000), ('dara', 1000000), ('eli', 1000000);
