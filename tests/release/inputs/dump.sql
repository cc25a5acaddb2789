-- A dump that is a file of its own. order.sql is its script.
CREATE TABLE public.stock (
    id integer NOT NULL,
    name text NOT NULL,
    quantity integer NOT NULL
);

COPY public.stock (id, name, quantity) FROM stdin;
1	anvil	1000000
2	bellows	1000000
3	chisel	1000000
\.

ALTER TABLE ONLY public.stock
    ADD CONSTRAINT stock_pkey PRIMARY KEY (id);
